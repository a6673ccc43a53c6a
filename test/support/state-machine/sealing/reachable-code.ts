/**
 * Finds the code that some functions can reach, and hashes that code for each file. Only the reachable top-level declarations are hashed,
 * so a file keeps its hash when it gains a function for other callers.
 *
 * The hash covers the syntax tree of the compiled code, in the ESTree standard. Comments, types, formatting, the order of declarations and
 * the versions of the tools therefore change nothing. A bundler's tree shaking would not do, because its output changes with its version.
 */

import { createHash } from 'node:crypto';
import { posix } from 'node:path';
import { parse, type AnyNode, type ClassDeclaration, type Identifier, type Literal } from 'acorn';

export interface Root {
  readonly file: string;
  readonly name: string;
  /** Of a class, only these public methods count, with whatever they call on `this`. Such a root must come before the users of the class. */
  readonly methods?: readonly string[];
}

export interface ReachableCode {
  /** SHA-256 of the reachable part of each file. */
  readonly hashes: ReadonlyMap<string, string>;
  /** The npm packages that the reachable code imports. */
  readonly packages: ReadonlySet<string>;
}

/** A name in a module. The name `*` stands for every export. */
type Binding = Pick<Root, 'file' | 'name'>;

interface Module {
  readonly declarations: Map<string, AnyNode>;
  readonly imports: Map<string, Binding>;
  readonly exports: Map<string, Binding>;
  /** The modules of `export * from`. */
  readonly reexported: string[];
  /** Statements that run when the module loads, and may change what it declares. */
  readonly effects: AnyNode[];
}

const isNode = (value: unknown): value is AnyNode =>
  typeof value === 'object' && value !== null && 'type' in value;
const nameOf = (node: Identifier | Literal): string =>
  node.type === 'Identifier' ? node.name : String(node.value);
const isPackage = (file: string): boolean => !file.startsWith('./');

/** Every node of a tree, except for the names of properties. */
function* nodesIn(node: AnyNode): Generator<AnyNode> {
  yield node;
  const hasPlainKey = 'computed' in node && !node.computed;
  for (const [key, value] of Object.entries(node)) {
    if (hasPlainKey && (key === 'key' || key === 'property')) continue;
    for (const child of [value].flat()) if (isNode(child)) yield* nodesIn(child);
  }
}

/** The tree without positions and spellings. Empty fields are left out, because a later standard may add some. */
function canonical(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(canonical);
  if (!isNode(value)) return value;
  if (value.type === 'Literal') return [typeof value.value, value.regex ?? String(value.value)];
  const isEmpty = (field: unknown): boolean => !field || (Array.isArray(field) && field.length === 0);
  const hasPlainKey = value.type === 'Property' && !value.computed;
  return Object.entries(value)
    .filter(([key, field]) => !['start', 'end', 'shorthand'].includes(key) && !isEmpty(field))
    .map(([key, field]) => [key, hasPlainKey && key === 'key' ? nameOf(field as Literal) : canonical(field)])
    .sort(([a], [b]) => ((a as string) < (b as string) ? -1 : 1));
}

/** The names that a top-level statement declares, each with its code. */
function declarationsOf(node: AnyNode): [string, AnyNode][] {
  if (node.type === 'FunctionDeclaration' || node.type === 'ClassDeclaration')
    return [[node.id?.name ?? 'default', node]];
  if (node.type !== 'VariableDeclaration') return [];
  return node.declarations.flatMap((declarator) =>
    [...nodesIn(declarator.id)]
      .filter((part) => part.type === 'Identifier')
      .map(({ name }): [string, AnyNode] => [name, declarator]),
  );
}

function parseModule(file: string, text: string): Module {
  const module: Module = {
    declarations: new Map(),
    imports: new Map(),
    exports: new Map(),
    reexported: [],
    effects: [],
  };
  const fileOf = (source: Literal): string =>
    nameOf(source).startsWith('.')
      ? `./${posix.join(posix.dirname(file), nameOf(source))}`
      : nameOf(source).replace(/^#/, './src/');
  for (const node of parse(text, { ecmaVersion: 'latest', sourceType: 'module' }).body) {
    const isExport = node.type === 'ExportNamedDeclaration';
    const declared = declarationsOf(isExport ? (node.declaration ?? node) : node);
    for (const [name, code] of declared) module.declarations.set(name, code);
    if (node.type === 'ImportDeclaration') {
      for (const specifier of node.specifiers) {
        const name = specifier.type === 'ImportSpecifier' ? nameOf(specifier.imported) : '*';
        module.imports.set(specifier.local.name, { file: fileOf(node.source), name });
      }
    } else if (isExport) {
      for (const [name] of declared) module.exports.set(name, { file, name });
      const from = node.source ? fileOf(node.source) : file;
      for (const { exported, local } of node.specifiers)
        module.exports.set(nameOf(exported), { file: from, name: nameOf(local) });
    } else if (node.type === 'ExportAllDeclaration') {
      if (node.exported) module.exports.set(nameOf(node.exported), { file: fileOf(node.source), name: '*' });
      else module.reexported.push(fileOf(node.source));
    } else if (declared.length === 0) module.effects.push(node);
  }
  return module;
}

/** The class without the public methods that `methods` never call. */
function withOnly(methods: readonly string[], node: ClassDeclaration): ClassDeclaration {
  const called = new Set(['constructor', ...methods]);
  const isKept = (member: AnyNode): boolean =>
    member.type !== 'MethodDefinition' || member.key.type !== 'Identifier' || called.has(member.key.name);
  for (let known = 0; known < called.size;) {
    known = called.size;
    for (const part of node.body.body.filter(isKept).flatMap((member) => [...nodesIn(member)]))
      if (part.type === 'MemberExpression' && part.object.type === 'ThisExpression')
        called.add((part.property as Identifier).name);
  }
  return { ...node, body: { ...node.body, body: node.body.body.filter(isKept) } };
}

class Walk {
  readonly packages = new Set<string>();
  /** For each file, what each reached name is there: its code, or where it comes from. */
  readonly reached = new Map<string, Map<string, unknown>>();
  readonly #modules = new Map<string, Module>();
  readonly #read: (file: string) => string;

  constructor(read: (file: string) => string) {
    this.#read = read;
  }

  #module(file: string): Module {
    const module = this.#modules.get(file) ?? parseModule(file, this.#read(file));
    this.#modules.set(file, module);
    return module;
  }

  /** @returns whether the name is new */
  #enter(file: string, name: string, meaning: () => unknown): boolean {
    const names = this.reached.get(file) ?? new Map<string, unknown>();
    if (names.has(name)) return false;
    this.reached.set(file, names.set(name, meaning()));
    const { effects } = this.#module(file);
    if (this.#enter(file, 'on load', () => canonical(effects)))
      for (const effect of effects) this.#follow(file, effect);
    return true;
  }

  /** Any identifier that names something at the top level counts as a use, even if a local name hides it. */
  #follow(file: string, code: AnyNode): void {
    const { declarations, imports } = this.#module(file);
    const followed = new Set<AnyNode>();
    for (const node of nodesIn(code)) {
      if (node.type === 'ImportExpression') throw new Error(`${file}: a dynamic import cannot be followed`);
      if (node.type === 'MemberExpression' && node.object.type === 'Identifier' && !node.computed) {
        const from = imports.get(node.object.name);
        if (from?.name !== '*') continue;
        const member = { ...from, name: (node.property as Identifier).name };
        if (this.#enter(file, `${node.object.name}.${member.name}`, () => member)) this.#export(member);
        followed.add(node.object);
      } else if (node.type === 'Identifier' && !followed.has(node)) {
        if (declarations.has(node.name) || imports.has(node.name)) this.local({ file, name: node.name });
      }
    }
  }

  local({ file, name, methods }: Root): void {
    const { declarations, imports } = this.#module(file);
    const from = imports.get(name);
    const whole = declarations.get(name);
    if (from !== undefined) {
      if (this.#enter(file, name, () => from)) this.#export(from);
      return;
    }
    if (whole === undefined) throw new Error(`${file} does not declare ${name}`);
    const code = methods === undefined ? whole : withOnly(methods, whole as ClassDeclaration);
    if (this.#enter(file, name, () => canonical(code))) this.#follow(file, code);
  }

  #namesExportedBy(file: string): string[] {
    const { exports, reexported } = this.#module(file);
    return [...exports.keys(), ...reexported.flatMap((other) => this.#namesExportedBy(other))];
  }

  #export({ file, name }: Binding): void {
    if (isPackage(file)) {
      if (!file.startsWith('node:'))
        this.packages.add(file.split('/', file.startsWith('@') ? 2 : 1).join('/'));
      return;
    }
    if (name === '*') {
      for (const each of this.#namesExportedBy(file)) this.#export({ file, name: each });
      return;
    }
    const { exports, reexported } = this.#module(file);
    const from = exports.get(name) ?? {
      file: reexported.find((other) => this.#namesExportedBy(other).includes(name)),
      name,
    };
    if (from.file === undefined) throw new Error(`${file} does not export ${name}`);
    const origin = { file: from.file, name: from.name };
    if (!this.#enter(file, `export ${name}`, () => origin)) return;
    if (origin.file === file) this.local(origin);
    else this.#export(origin);
  }
}

/** @param read gives the compiled text of a file. The path of every file begins with `./` */
export function reachableCode(roots: readonly Root[], read: (file: string) => string): ReachableCode {
  const walk = new Walk(read);
  for (const root of roots) walk.local(root);
  const hashOf = (names: ReadonlyMap<string, unknown>): string =>
    createHash('sha256')
      .update(JSON.stringify([...names].sort(([a], [b]) => (a < b ? -1 : 1))))
      .digest('hex');
  return {
    hashes: new Map([...walk.reached].map(([file, names]) => [file, hashOf(names)])),
    packages: walk.packages,
  };
}
