// The settings of VitePress. build.js writes the folder "pages" first.
import { englishGroups, guideGroups } from '../contents.js';
import { likeGitHub, sectionNameOf } from './markdown.js';
import { miniSearch } from './search.js';

const japaneseSearch = {
  button: { buttonText: '検索', buttonAriaLabel: '検索' },
  modal: {
    displayDetails: '本文を表示',
    resetButtonTitle: '入力を消去',
    backButtonTitle: '閉じる',
    noResultsText: '見つかりませんでした：',
    footer: { selectText: '開く', navigateText: '移動', closeText: '閉じる' },
  },
};

const folded = (groups) => groups.map((group) => ({ ...group, collapsed: true }));

export default {
  title: 'TAA',
  srcDir: 'pages',
  outDir: 'html',
  // Keeps browsers from asking for an icon that the site does not have.
  head: [['link', { rel: 'icon', href: 'data:,' }]],
  // The search indexes are large, and are loaded only for a search.
  vite: { build: { chunkSizeWarningLimit: 4_000 } },
  markdown: { html: false, attrs: { disable: true }, anchor: { slugify: sectionNameOf }, config: likeGitHub },
  themeConfig: {
    // The references have no Japanese twins. Each guide links to its own twin.
    i18nRouting: false,
    search: {
      provider: 'local',
      options: {
        detailedView: true,
        miniSearch,
        locales: { ja: { translations: japaneseSearch } },
      },
    },
  },
  locales: {
    root: {
      label: 'English',
      lang: 'en',
      description: 'The manual of a distributed Time Assessment Authority',
      themeConfig: {
        nav: [
          { text: 'All pages', link: '/contents' },
          { text: 'Glossary', link: '/reference/glossary' },
          { text: 'Changelog', link: '/CHANGELOG' },
        ],
        sidebar: folded([...guideGroups('en'), ...englishGroups()]),
        outline: { level: [2, 3] },
      },
    },
    ja: {
      label: '日本語',
      lang: 'ja',
      description: '分散型タイムアセスメント機関のマニュアル',
      themeConfig: {
        nav: [
          { text: 'リファレンス（英語）', link: '/contents#reference' },
          { text: '用語集', link: '/reference/glossary' },
        ],
        sidebar: folded(guideGroups('ja')),
        outline: { level: [2, 3], label: 'このページの内容' },
        docFooter: { prev: '前のページ', next: '次のページ' },
        sidebarMenuLabel: '目次',
        returnToTopLabel: '先頭に戻る',
        darkModeSwitchLabel: '配色',
        langMenuLabel: '言語',
        skipToContentLabel: '本文へ移動',
      },
    },
  },
};
