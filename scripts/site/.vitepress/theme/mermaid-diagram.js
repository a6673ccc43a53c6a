// Draws a block of Mermaid in the browser, again whenever the reader changes between light and dark.
import mermaidUrl from 'mermaid/dist/mermaid.min.js?url';
import { useData } from 'vitepress';
import { h, onMounted, ref, watch } from 'vue';

let loading;
let drawn = 0;

/** Only a page with a diagram loads Mermaid. Its ready-made bundle is copied into the site, which keeps the build short. */
const loadMermaid = () =>
  (loading ??= new Promise((resolve, reject) => {
    const { document } = globalThis;
    const script = Object.assign(document.createElement('script'), { src: mermaidUrl });
    script.addEventListener('load', () => resolve(globalThis.mermaid));
    script.addEventListener('error', reject);
    document.head.append(script);
  }));

export const MermaidDiagram = {
  props: ['source'],
  setup(props) {
    const { isDark } = useData();
    const svg = ref('');
    const draw = async () => {
      const mermaid = await loadMermaid();
      mermaid.initialize({ startOnLoad: false, theme: isDark.value ? 'dark' : 'default' });
      svg.value = (await mermaid.render(`diagram-${++drawn}`, props.source)).svg;
    };
    onMounted(() => watch(isDark, draw, { immediate: true }));
    return () => h('figure', { class: 'diagram', innerHTML: svg.value });
  },
};
