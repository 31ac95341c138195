// One process, so that the tests share a browser.
import './client.e2e.js';
import './notes.e2e.js';
