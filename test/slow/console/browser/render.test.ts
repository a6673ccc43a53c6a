/** Tests in a real browser that the console still updates a page which the browser has translated. */

import { fileURLToPath } from 'node:url';
import test from 'ava';
import { h, type Tag } from '#console/view/html.js';
import { startBrowser } from '../../../support/browser.js';

const COMPILED = new URL('../../../../src/', import.meta.url);

/** Chromium's translation puts a `font` element in the place of each text. This one translates into capitals. */
const TRANSLATE = `{
  const walker = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
  const texts = [];
  while (walker.nextNode()) texts.push(walker.currentNode);
  for (const text of texts)
    text.replaceWith(Object.assign(document.createElement('font'), { textContent: text.data.toUpperCase() }));
}`;

const row = (state: string, age: string): Tag =>
  h('p', {}, h('b', {}, 'State: '), h('span', {}, state), h('span', {}, h('i'), age));

test('a translated page shows what has changed, and keeps the translation of a label', async (t) => {
  const browser = await startBrowser();
  t.teardown(() => browser.close());
  const page = await browser.newPage();
  await page.route('**', (route) => {
    const path = new URL(route.request().url()).pathname.slice(1);
    if (path === '') return route.fulfill({ contentType: 'text/html', body: '<main></main>' });
    // The console's server supplies this library, which draws plots only.
    if (path.endsWith('/uplot.js'))
      return route.fulfill({ contentType: 'text/javascript', body: 'export default null' });
    return route.fulfill({ path: fileURLToPath(new URL(path, COMPILED)) });
  });
  await page.goto('http://console.invalid/');
  const show = async (view: Tag): Promise<string> => {
    await page.evaluate(
      `import('/console/browser/render.js').then(({ render }) => render(document.querySelector('main'), ${JSON.stringify(view)}))`,
    );
    return page.locator('main').innerText();
  };

  t.is(await show(row('may issue', ', 1 s ago')), 'State: may issue, 1 s ago');
  await page.evaluate(TRANSLATE);
  t.is(await show(row('stopped', ', 9 s ago')), 'STATE: stopped, 9 s ago');
  await page.evaluate(TRANSLATE);
  t.is(await show(row('may issue', ', 2 s ago')), 'STATE: may issue, 2 s ago');
});
