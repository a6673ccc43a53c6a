// The lint rule for the spelling of imports: `#evidence/genesis.js` from outside that entry of src, and a relative path inside the entry.
import { posix } from 'node:path';
import { onImports } from './imports.js';

/** A browser loads these files unbundled, and knows no subpath imports. */
const FOR_BROWSERS = /^src\/console\/(view|browser)\//;
/** The compiler does not follow a subpath to a hand-written declaration file. */
const HAND_DECLARED = 'src/console/view/log/verifier.js';

const entryOf = (path) => path.split('/', 2).join('/');

function spellingOf(target, file) {
  if (entryOf(target) !== entryOf(file) && !FOR_BROWSERS.test(file) && target !== HAND_DECLARED)
    return target.replace('src/', '#');
  return posix.relative(posix.dirname(file), target).replace(/^(?!\.\.\/)/, './');
}

export const subpathImports = {
  meta: { fixable: 'code' },
  create: (context) =>
    onImports(context, ({ source, file, target }) => {
      if (!target.startsWith('src/')) return;
      const wanted = spellingOf(target, file);
      if (wanted.startsWith('#') === source.value.startsWith('#')) return;
      const fix = (fixer) => fixer.replaceText(source, `'${wanted}'`);
      context.report({ node: source, message: `write this import as '${wanted}'`, fix });
    }),
};
