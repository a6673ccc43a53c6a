/** The elements of index.html into which the console renders its views. */

const at = (selector: string) => document.querySelector(selector) as HTMLElement;

export const elements = {
  header: at('header'),
  main: at('main'),
  outage: at('#outage'),
  trouble: at('#trouble'),
  overdue: at('#overdue'),
  possiblyOld: at('#possibly-old'),
  page: at('#page'),
  toast: at('#toast'),
  dialog: at('dialog') as HTMLDialogElement,
};
