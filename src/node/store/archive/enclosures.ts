/** The files that make an archive readable without this program: a README, the description of the formats, and a verifier. */

import { readdirSync, readFileSync } from 'node:fs';
import { join, sep } from 'node:path';
import { bytesOf } from '#base/bytes.js';
import { findPackageRoot } from '#platform/files/package-root.js';

/** Both folders are among the `files` of package.json. */
const REFERENCE = 'docs/reference';
const VERIFIER = 'test/second-verifier';
const DESCRIPTIONS = ['formats.md', 'whole-log.md', 'records.md', 'access.md', 'policy.md', 'glossary.md'];

const README = `CONFIDENTIAL / 機密

This directory is the audit log of a Time Assessment Authority, from its first
record to the file "checkpoint". It contains the audits of ALL subscribers, and
"bodies" contains names and contact addresses. Do not publish it, and do not
give it to a subscriber.

To verify it, you need Python 3.11 or later, and the genesis of the cluster from
a source that you trust:

    python3 verifier/verify_archive.py TRUSTED_GENESIS .

If a file named UNFINISHED is here, the last export did not finish.
docs/formats.md (section "Archive") describes every file, and docs/whole-log.md
the rules of verification. Whoever could change this directory could also change
the verifier in it, so read it first, or compare it with another copy.

The verifier shares no code with the program that wrote this archive, but the
same project, taa, maintains both. "verifier" and "docs" are Copyright 2026 the
authors of taa, and licensed under the Apache License, Version 2.0.

このディレクトリは、TAA の監査ログを、最初の記録からファイル checkpoint
まで収めたものです。すべての加入者の時刻監査の結果を含み、bodies には氏名と連絡先が
あります。公開したり、加入者に渡したりしないでください。

検証には、Python 3.11 以降と、信頼できる経路で入手したクラスタのジェネシスを
用意し、上のコマンドを実行します。

UNFINISHED というファイルがある場合、最後のエクスポートは完了していません。
各ファイルの形式は docs/formats.md の「Archive」に、検証の規則は
docs/whole-log.md にあります。このディレクトリを改変できる人は同梱の検証
プログラムも改変できます。実行する前に内容を読むか、別のコピーと比べてください。

この検証プログラムは、アーカイブを書き出したプログラムとコードを共有していませんが、
どちらも同じプロジェクト（taa）が保守しています。verifier と docs のライセンスは
Apache License, Version 2.0 です。
`;

/** The contents by path in the archive. */
export function enclosures(): ReadonlyMap<string, Uint8Array> {
  const root = findPackageRoot();
  const copies = (from: string, to: string, names: readonly string[]) =>
    names.map(
      (name) => [`${to}/${name.replaceAll(sep, '/')}`, readFileSync(join(root, from, name))] as const,
    );
  const scripts = readdirSync(join(root, VERIFIER), { recursive: true, encoding: 'utf8' }).filter((name) =>
    name.endsWith('.py'),
  );
  return new Map([
    ['README.txt', bytesOf(README)],
    ...copies(REFERENCE, 'docs', DESCRIPTIONS),
    ...copies(VERIFIER, 'verifier', scripts),
  ]);
}
