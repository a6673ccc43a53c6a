// The project's own lint rules. .oxlintrc.json says to which files each applies, and test/slow/lint/rules.test.ts plants a violation
// of each kind.
import { boundaries } from './boundaries.js';
import { noCallByRole, noGeneratedTypes } from './cluster-client.js';
import { noSentences } from './no-sentences.js';
import { stepsOfCheck } from './steps-of-check.js';
import { noPackedDeclaration, noSpreadLiteral } from './packing.js';
import { subpathImports } from './subpath-imports.js';

/** @param messages for each forbidden syntax, by its selector */
const forbidding = (messages) => ({
  create: (context) =>
    Object.fromEntries(
      Object.entries(messages).map(([selector, message]) => [
        selector,
        (node) => context.report({ node, message }),
      ]),
    ),
});

const impureSyntax = {
  ':matches(NewExpression, CallExpression)[callee.name="Date"]': 'pure code has no Date; see src/base/time',
  ImportExpression: 'pure code loads nothing at run time',
};

export default {
  meta: { name: 'taa' },
  rules: {
    boundaries,
    'subpath-imports': subpathImports,
    'no-generated-types': noGeneratedTypes,
    'no-call-by-role': noCallByRole,
    'no-sentences': noSentences,
    'steps-of-check': stepsOfCheck,
    'no-packed-declaration': noPackedDeclaration,
    'no-spread-literal': noSpreadLiteral,
    'pure-syntax': forbidding({ ...impureSyntax, AwaitExpression: 'pure code is synchronous' }),
    'pure-syntax-with-await': forbidding(impureSyntax),
    'no-top-level-await': forbidding({
      'AwaitExpression:not(:function AwaitExpression)':
        'test files share processes, and ava refuses the tests that are declared after a top-level await',
    }),
  },
};
