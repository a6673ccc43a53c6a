// Makes VitePress read the Markdown as GitHub does.

/** The name under which GitHub links to a heading. The links of the manual use these names. */
export const sectionNameOf = (heading) =>
  heading
    .toLowerCase()
    .replaceAll(/[^\p{L}\p{N}\p{M}_ -]/gu, '')
    .replaceAll(' ', '-');

const JAPANESE_END = /[\u3000-\u9fff\uff00-\uffef]$/;

/** @param markdown the parser, an instance of markdown-it */
export function likeGitHub(markdown) {
  const { rules } = markdown.renderer;
  const { fence, text, code_inline: code } = rules;

  rules.fence = (tokens, at, ...rest) => {
    const token = tokens[at];
    // Words after the language, as in "sh run", are marks for the tests.
    [token.info] = token.info.trim().split(' ');
    return token.info === 'mermaid'
      ? `<MermaidDiagram source="${markdown.utils.escapeHtml(token.content)}" />`
      : fence(tokens, at, ...rest);
  };

  // Vue would evaluate {{ … }}.
  const literal =
    (render) =>
    (...args) =>
      render(...args).replaceAll('{', '&#123;');
  rules.text = literal(text);
  rules.code_inline = literal(code);

  // A browser shows the end of a line as a space, which does not belong between Japanese sentences.
  rules.softbreak = (tokens, at) => (JAPANESE_END.test(tokens[at - 1]?.content ?? '') ? '' : '\n');
}
