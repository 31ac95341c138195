import mermaidUrl from '@mermaid-js/tiny/dist/mermaid.tiny.js?url';
import { useData } from 'vitepress';
import DefaultTheme from 'vitepress/theme';
import { h, onMounted, ref, watch } from 'vue';
import './style.css';

let loading;
let drawn = 0;

/** Mermaid is large, so only a page with a diagram loads it. */
async function draw(source, isDark) {
  loading ??= new Promise((onload, onerror) =>
    document.head.append(Object.assign(document.createElement('script'), { src: mermaidUrl, onload, onerror })),
  );
  await loading;
  window.mermaid.initialize({ startOnLoad: false, theme: isDark ? 'dark' : 'neutral', sequence: { actorMargin: 140 } });
  return (await window.mermaid.render(`diagram-${drawn++}`, source)).svg;
}

const MermaidDiagram = {
  props: ['source'],
  setup(props) {
    const { isDark } = useData();
    const svg = ref('');
    const redraw = async () => {
      svg.value = await draw(props.source, isDark.value);
    };
    onMounted(redraw);
    watch(isDark, redraw);
    return () => h('div', { class: 'diagram', innerHTML: svg.value });
  },
};

export default {
  extends: DefaultTheme,
  enhanceApp: ({ app }) => app.component('MermaidDiagram', MermaidDiagram),
};
