import { Component, type ReactNode } from 'react';

/** Offers a reload if its children cannot be loaded or rendered. Without a boundary, React empties the whole page. */
export class ErrorBoundary extends Component<{ message: string; children: ReactNode }> {
  override state = { hasFailed: false };

  static getDerivedStateFromError = () => ({ hasFailed: true });

  override render() {
    if (!this.state.hasFailed) return this.props.children;
    return (
      <div className="caution failure" role="alert">
        {this.props.message}
        <button type="button" onClick={() => location.reload()}>
          Reload
        </button>
      </div>
    );
  }
}
