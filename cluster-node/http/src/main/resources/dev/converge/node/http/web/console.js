import { h, render } from 'preact';
import { App } from './console/app.js';

document.body.replaceChildren();
render(h(App, null), document.body);
