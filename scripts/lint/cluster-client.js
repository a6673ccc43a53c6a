// Two lint rules that keep the knowledge of gRPC inside src/operations/cluster-client. Commands and pages use the types that this client
// decodes, and let it find the calls that their user may make.
import { onImports } from './imports.js';

export const noGeneratedTypes = {
  create: (context) =>
    onImports(context, ({ source, target }) => {
      if (target.startsWith('src/platform/wire/gen/'))
        context.report({ node: source, message: 'use the decoded types of cluster-client/messages.ts' });
    }),
};

/** Whether this expression, alone or as part of a longer condition, decides which code runs. */
function isCondition(node) {
  const { parent } = node;
  if (parent.test === node || (parent.type === 'LogicalExpression' && parent.left === node)) return true;
  return (
    ['MemberExpression', 'UnaryExpression', 'LogicalExpression'].includes(parent.type) && isCondition(parent)
  );
}

/** Advice for subscribers has other words than advice for staff. So a function that only makes text may ask for the role. */
export const noCallByRole = {
  create: (context) => ({
    'Identifier[name="isOfSubscriber"]'(node) {
      const { sourceCode } = context;
      const around = sourceCode.getAncestors(node).findLast(({ type }) => type.includes('Function'));
      const makesCalls = around?.async || /\.call(All)?\(/.test(sourceCode.getText(around));
      if (makesCalls && isCondition(node))
        context.report({
          node,
          message: 'choose a call by `offers` of the connection, or `isPartial` of the log',
        });
    },
  }),
};
