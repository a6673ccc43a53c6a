// Checks the links of the built site. VitePress checks only that a page exists, and neither sections nor the navigation.
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

const ORIGIN = 'http://site.invalid';

const valuesOf = (html, pattern) => [...html.matchAll(pattern)].map(([, value]) => value);

/** @returns each link within the site, which is served at `base`, that leads to no file or no section */
export function deadLinksIn(folder, base) {
  const pages = readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.html'))
    .map((name) => ({ name, html: readFileSync(join(folder, name), 'utf8') }));
  const ids = new Map(
    pages.map(({ name, html }) => [name, new Set(valuesOf(html, /<\w[^<>]* id="([^"]+)"/g))]),
  );
  const isDead = (page, link) => {
    const { origin, pathname, hash } = new URL(link, `${ORIGIN}${base}${page}`);
    if (origin !== ORIGIN) return false;
    const target = decodeURIComponent(pathname).replace(/\/$/, '/index.html').slice(base.length);
    if (!pathname.startsWith(base) || !existsSync(join(folder, target))) return true;
    return hash !== '' && !ids.get(target)?.has(decodeURIComponent(hash.slice(1)));
  };
  return pages.flatMap(({ name, html }) =>
    valuesOf(html, /<(?:a|img) (?:[^<>]* )?(?:href|src)="([^"]+)"/g)
      .filter((link) => isDead(name, link))
      .map((link) => ({ page: name, link })),
  );
}
