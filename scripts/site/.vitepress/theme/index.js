// The default theme of VitePress, with diagrams. It uses the reader's fonts, which also cover Japanese.
import theme from 'vitepress/theme-without-fonts';
import { MermaidDiagram } from './mermaid-diagram.js';
import './style.css';

export default {
  extends: theme,
  enhanceApp: ({ app }) => app.component('MermaidDiagram', MermaidDiagram),
};
