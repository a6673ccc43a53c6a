import { posix, relative, sep } from 'node:path';

/**
 * The visitor of a rule about imports of the project's own files, in every syntax and either spelling.
 * @param check gets the literal, and the paths of the importing and the imported file from the project's root
 */
export function onImports(context, check) {
  const file = relative(context.cwd, context.filename).replaceAll(sep, '/');
  const visit = ({ source }) => {
    if (typeof source?.value !== 'string' || !/^[.#]/.test(source.value)) return;
    const folder = source.value.startsWith('#') ? 'src' : posix.dirname(file);
    check({ source, file, target: posix.join(folder, source.value.replace(/^#/, '')) });
  };
  return {
    'ImportDeclaration, ImportExpression, ExportNamedDeclaration, ExportAllDeclaration, TSImportType': visit,
  };
}
