// The lint rules against code that is packed only to save lines.
import { readFileSync } from 'node:fs';
import { relative, sep } from 'node:path';

/** The files that the state machine runs are exempt, because every change to such a file needs a new seal. */
const sealed = JSON.parse(
  readFileSync(new URL('../../test/fixtures/state-machine-code-seal.json', import.meta.url), 'utf8'),
);

const isSealed = (context) => relative(context.cwd, context.filename).replaceAll(sep, '/') in sealed;

const outsideSealedFiles = (createVisitor) => ({
  create: (context) => (isSealed(context) ? {} : createVisitor(context)),
});

const withoutTypeAssertion = (node) => (node?.type === 'TSAsExpression' ? node.expression : node);

/** Refuses `const [a, b] = [x, y]`. An array that spreads a collection, as in `const [first] = [...set]`, is no such packing. */
export const noPackedDeclaration = outsideSealedFiles((context) => ({
  'VariableDeclarator[id.type="ArrayPattern"]'(node) {
    const value = withoutTypeAssertion(node.init);
    if (value?.type !== 'ArrayExpression') return;
    if (value.elements.some((element) => element?.type === 'SpreadElement')) return;
    context.report({ node, message: 'write one declaration for each variable' });
  },
}));

/** Refuses `{ ...{ a, b }, c }`. */
export const noSpreadLiteral = outsideSealedFiles((context) => ({
  'ObjectExpression > SpreadElement > ObjectExpression'(node) {
    context.report({ node, message: 'write these properties directly in the outer object' });
  },
}));
