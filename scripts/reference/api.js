// The references of `taa/sdk` and `taa/verify`, from the declaration files that users of the package get.
import { join } from 'node:path';
import ts from 'typescript';
import { checkTypes } from '../build.js';
import { code, made, root } from './markdown.js';

const modules = { sdk: 'sdk', verify: 'verifier' };
const declarationsOf = (name) => join(root, 'dist', 'src', modules[name], 'index.d.ts');

let program;
/** Made once for both pages. Only names and comments are read, so the standard library is not needed. */
function loadProgram() {
  if (program === undefined) checkTypes();
  return (program ??= ts.createProgram(['sdk', 'verify'].map(declarationsOf), {
    module: ts.ModuleKind.NodeNext,
    noLib: true,
    types: [],
  }));
}

const sections = {
  Functions: ts.SymbolFlags.Function,
  Classes: ts.SymbolFlags.Class,
  Constants: ts.SymbolFlags.Variable,
  Types: ts.SymbolFlags.Type,
};

function signatureOf(declaration, name) {
  const keyword = ts.isVariableDeclaration(declaration) ? 'const ' : '';
  return `${keyword}${declaration.getText()}`
    .replace(/^(export )?(declare )?/, '')
    .replace(new RegExp(`\\b${declaration.name.text}\\b`), name)
    .replace(/^ *#private;\n/m, '')
    .replaceAll(/import\("[^"]+"\)\./g, '')
    .replaceAll(/^ +/gm, (indent) => indent.replaceAll('    ', '  '));
}

/** A class whose base is not exported is listed with the members that it inherits. */
function withInherited(signature, declaration, checker, exportedNames) {
  const base = ts.isClassDeclaration(declaration) && declaration.heritageClauses?.[0].types[0].expression;
  const [inherited] = (base && checker.getTypeAtLocation(base).symbol?.declarations) || [];
  if (inherited === undefined || exportedNames.has(inherited.name.text)) return signature;
  const members = signatureOf(inherited, inherited.name.text).split('\n').slice(1, -1);
  return signature.replace(/ extends \w+ \{/, () => [' {', ...members].join('\n'));
}

const tagTitles = { param: 'Parameter', returns: 'Returns', throws: 'Throws' };

function tagLine({ name, text = [] }) {
  const parts = text.map((part) => (part.kind === 'parameterName' ? `${code(part.text)}:` : part.text));
  return `- ${tagTitles[name] ?? name} ${parts.join('').replaceAll(/\s+/g, ' ')}`;
}

/** @returns every export of `taa/NAME`, in alphabetical order */
export function exportsOf(name) {
  const checker = loadProgram().getTypeChecker();
  const module = checker.getSymbolAtLocation(loadProgram().getSourceFile(declarationsOf(name)));
  const all = checker.getExportsOfModule(module);
  const names = new Set(all.map((exported) => exported.name));
  return all
    .map((exported) => {
      const symbol = exported.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(exported) : exported;
      const isTypeOnly = exported.declarations.some(ts.isTypeOnlyExportDeclaration);
      return {
        name: exported.name,
        section: isTypeOnly ? 'Types' : Object.keys(sections).find((title) => symbol.flags & sections[title]),
        signature: symbol.declarations
          .map((declaration) =>
            withInherited(signatureOf(declaration, exported.name), declaration, checker, names),
          )
          .join('\n'),
        comment: ts.displayPartsToString(symbol.getDocumentationComment(checker)),
        tags: symbol.getJsDocTags(checker).map(tagLine),
      };
    })
    .sort((a, b) => a.name.localeCompare(b.name, 'en'));
}

const entry = ({ name, signature, comment, tags }) =>
  [`### ${code(name)}`, `\`\`\`ts\n${signature}\n\`\`\``, comment, tags.join('\n')]
    .filter(Boolean)
    .join('\n\n');

/**
 * @param titles the sections that the page lists
 * @param first the exports with which the page begins, in this order
 */
function page(name, titles, introduction, first = []) {
  const all = exportsOf(name);
  const others = all.filter((one) => !first.includes(one.name));
  const part = (title, listed) => (listed.length === 0 ? [] : [`## ${title}`, ...listed.map(entry)]);
  const leading = first.map((wanted) => all.find((one) => one.name === wanted));
  const parts = [
    ...part('The entry', leading),
    ...titles.flatMap((title) =>
      part(
        title,
        others.filter(({ section }) => section === title),
      ),
    ),
  ];
  return `${[`# The exports of ${code(`taa/${name}`)}`, `${introduction}\n${made(`src/${modules[name]}/index.ts`)}`, ...parts].join('\n\n')}\n`;
}

export const sdkPage = () =>
  page(
    'sdk',
    Object.keys(sections),
    'A TSA uses this library to have its clock audited. Begin with `connect`, and with [the guide](../guides/tsa/sdk.md).',
  );

export const verifyPage = () =>
  page(
    'verify',
    ['Functions', 'Classes', 'Constants'],
    'This library verifies [evidence](formats.md), and opens no connection itself. Begin with `Verifier`, and with [the guide](../guides/audit/other-verifiers.md#in-a-program).\nThe other exports are its parts. Their types, such as `CheckRow`, are described in the file `types.d.ts` of the package `taa-sdk`.',
    [
      'Verifier',
      'VerifierOptions',
      'SeveralTaasOptions',
      'TaaOptions',
      'PublishedTaa',
      'ReadPublished',
      'VerifierSettings',
      'SentDocument',
      'DocumentAnswer',
      'FileAnswer',
      'FileToCheck',
      'OpenFile',
      'FilesOptions',
      'FilesCheck',
      'FilesSummary',
      'PaperOptions',
      'DescribeFile',
      'FailedRead',
      'NextStep',
      'SentCertificate',
      'CertificateAnswer',
      'TimeQuestion',
      'TimeAnswer',
      'AddedFile',
      'TrustError',
    ],
  );

/** Like `referencePages` of ./pages.js. These pages need the types checked, so only the medium tests compare them. */
export const libraryPages = { 'reference/sdk.md': sdkPage, 'reference/verify.md': verifyPage };
