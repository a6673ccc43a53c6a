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

const part = (title, listed) => (listed.length === 0 ? [] : [`## ${title}`, ...listed.map(entry)]);

const page = (name, introduction, parts) =>
  `${[`# The exports of ${code(`taa/${name}`)}`, `${introduction}\n${made(`src/${modules[name]}/index.ts`)}`, ...parts].join('\n\n')}\n`;

export function sdkPage() {
  const all = exportsOf('sdk');
  const inSection = (title) => all.filter(({ section }) => section === title);
  return page(
    'sdk',
    'A TSA uses this library to have its clock audited. Begin with `connect`, and with [the guide](../guides/tsa/sdk.md).',
    Object.keys(sections).flatMap((title) => part(title, inSection(title))),
  );
}

/** In the order of the page. */
const OF_VERIFIER = [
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
  'RefusalFields',
  'NextStep',
  'SentCertificate',
  'CertificateAnswer',
  'TimeQuestion',
  'TimeAnswer',
  'AddedFile',
  'TrustError',
];

export function verifyPage() {
  const all = exportsOf('verify');
  const ofVerifier = OF_VERIFIER.map((wanted) => all.find(({ name }) => name === wanted));
  const ofFormats = all.filter(({ name, section }) => section !== 'Types' && !OF_VERIFIER.includes(name));
  return page(
    'verify',
    'This library verifies [evidence](formats.md), and opens no connection itself. Only `Verifier` gives answers, so begin with it, and with [the guide](../guides/audit/other-verifiers.md#in-a-program).\nThe other exports read or verify one format each. Their types are described in the file `types.d.ts` of the package `taa-sdk`.',
    [...part(code('Verifier'), ofVerifier), ...part('The formats', ofFormats)],
  );
}

/** Like `referencePages` of ./pages.js. These pages need the types checked, so only the medium tests compare them. */
export const libraryPages = { 'reference/sdk.md': sdkPage, 'reference/verify.md': verifyPage };
