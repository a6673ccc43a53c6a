// Builds the manual as a web site in the folder html. A link to a missing page, section or file fails the build.
import { join } from 'node:path';
import { build } from 'vitepress';
import { deadLinksIn } from './dead-links.js';
import { writePages } from './pages.js';

const site = import.meta.dirname;
/** The path at which the site will be served, such as /taa/. */
const base = process.argv[2] ?? '/';

writePages(join(site, 'pages'));
await build(site, { base });
const dead = deadLinksIn(join(site, 'html'), base);
for (const { page, link } of dead) console.error(`dead link in ${page}: ${link}`);
process.exitCode = dead.length === 0 ? 0 : 1;
