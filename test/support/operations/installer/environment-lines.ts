/**
 * Holds sample contents of a systemd `EnvironmentFile=`, each with the expected value of the variable V. test/sites checks them against
 * the real systemd.
 */
export const ENVIRONMENT_LINES: readonly (readonly [text: string, value: string | undefined])[] = [
  ['V=a b', 'a b'],
  ['  V \t= \ta b \t', 'a b'],
  ['V=', ''],
  ['V=a=b', 'a=b'],
  ['V=$HOSTNAME', '$HOSTNAME'],
  ['V=a # comment', 'a # comment'],
  ['V="a" # comment', 'a# comment'],
  ['V=\'a \\ "b" \'', 'a \\ "b" '],
  ['V="a\\"b\\\\c\\$d\\e"', 'a"b\\c$d\\e'],
  [`V="a" 'b'c`, 'abc'],
  ['V=a"b"', 'a"b"'],
  ['V=a\\b\\\\c\\ ', 'ab\\c '],
  ['V=a\\\nb', 'ab'],
  ['V="a\\\nb\nc"', 'ab\nc'],
  ['V=a\r\nW=b', 'a'],
  ['V=a\nV=b', 'b'],
  ["W='\nV=a\n'", undefined],
  ["# it's V=a\n; V=b\nV=合言葉", '合言葉'],
  ['export V=a', undefined],
  ['\ufeffV=a', undefined],
  ['\u3000V=a', undefined],
  ['V\u3000=a', undefined],
  ['V=\u3000a', '\u3000a'],
  ['# C:\\\nV=a', undefined],
  ['# C:\\\\\nV=a', 'a'],
  ['# C:\\\r\nV=a', 'a'],
  ['V\nW=a', undefined],
];
