/** The style sheet of the report, on which the public pages build. It is a string, because `taa/verify` opens no file. */

export const reportStyle = `
:root {
  color-scheme: light dark;
  --page: #f4f6f9;
  --card: #fff;
  --text: #1a1f26;
  --quiet: #525d69;
  --rule: #d9dfe6;
  --field: #7b8794;
  --accent: #1f3f66;
  --good: #14663a;
  --good-shade: #e6f4ec;
  --doubt: #7d5200;
  --doubt-shade: #fdf3dc;
  --bad: #a8221b;
  --bad-shade: #fcebe9;
}
@media screen and (prefers-color-scheme: dark) {
  :root {
    --page: #11151a;
    --card: #1a2028;
    --text: #e7ebf0;
    --quiet: #a3aebb;
    --rule: #303945;
    --field: #7b8794;
    --accent: #9cc2f2;
    --good: #74d69d;
    --good-shade: #14291e;
    --doubt: #f0c264;
    --doubt-shade: #2e2510;
    --bad: #ff9c93;
    --bad-shade: #351a18;
  }
}
* {
  box-sizing: border-box;
}
body {
  font-family: system-ui, 'BIZ UDPGothic', 'Noto Sans JP', 'Noto Sans CJK JP', 'Yu Gothic', sans-serif;
  line-height: 1.6;
  color: var(--text);
  background: var(--page);
  max-width: 54rem;
  margin: 0 auto;
  padding: 1.5rem 1rem 4rem;
  overflow-wrap: anywhere;
}
header {
  display: flex;
  flex-wrap: wrap-reverse;
  gap: 0.25rem 1rem;
  justify-content: space-between;
  align-items: baseline;
}
h1 {
  font-size: 1.6rem;
  line-height: 1.3;
  margin: 0;
}
h1,
h2,
.drop p {
  word-break: auto-phrase;
}
form,
section,
#verdict:not(:empty),
noscript div {
  margin-top: 1rem;
  padding: 1.25rem;
  background: var(--card);
  border: 1px solid var(--rule);
  border-radius: 0.75rem;
}
.good {
  --tone: var(--good);
  --shade: var(--good-shade);
}
.doubt {
  --tone: var(--doubt);
  --shade: var(--doubt-shade);
}
.bad {
  --tone: var(--bad);
  --shade: var(--bad-shade);
}
#verdict:not(:empty) {
  display: flex;
  gap: 1rem;
  background: var(--shade, var(--card));
  border-color: var(--tone, var(--rule));
}
#verdict h2 {
  margin: 0.15rem 0 0.35rem;
  font-size: 1.3rem;
  line-height: 1.35;
  color: var(--tone, inherit);
}
#verdict p {
  margin: 0;
  white-space: pre-line;
}
.mark {
  flex: none;
  width: 1.6em;
  height: 1.6em;
  margin-top: 0.25em;
  font-size: 0.8rem;
  font-weight: 700;
  line-height: 1.6;
  text-align: center;
  color: var(--card);
  background: var(--tone);
  border-radius: 50%;
  print-color-adjust: exact;
}
#verdict > .mark {
  margin: 0;
  font-size: 1.3rem;
}
h3 {
  margin: 0 0 0.5rem;
  font-size: 1.05rem;
}
dl,
dd {
  margin: 0;
}
dl div {
  display: grid;
  grid-template-columns: 13.5rem 1fr;
  gap: 0 1rem;
  padding: 0.55rem 0;
  border-top: 1px solid var(--rule);
}
dl div:last-child {
  padding-bottom: 0;
}
dt {
  color: var(--quiet);
}
dd {
  display: flex;
  gap: 0.5rem;
}
code {
  display: block;
  margin-top: 0.2rem;
  font:
    0.82rem/1.5 ui-monospace,
    monospace;
}
@media (max-width: 40rem) {
  dl div {
    grid-template-columns: 1fr;
  }
  form,
  section,
  #verdict:not(:empty) {
    padding: 1rem;
  }
  h1 {
    font-size: 1.35rem;
  }
  body {
    padding-top: 0.75rem;
  }
  #verdict:not(:empty) {
    gap: 0.6rem;
  }
  #verdict h2 {
    font-size: 1.15rem;
  }
}
body:has(form, .summary) {
  max-width: 72rem;
}
.summary {
  display: grid;
  grid-template-columns: 1fr minmax(16rem, 28%);
  gap: 0 1rem;
}
.summary dl div {
  grid-template-columns: 8rem 1fr;
}
#totals {
  width: 100%;
  border-collapse: collapse;
}
#totals :is(th, td) {
  padding: 0.3rem 0;
  text-align: left;
  border-top: 1px solid var(--rule);
}
#totals td {
  padding-left: 0.5rem;
  text-align: right;
  white-space: nowrap;
  font-variant-numeric: tabular-nums;
}
#totals tfoot {
  font-weight: 700;
}
.notes ul {
  margin: 0;
  padding-left: 1.2rem;
}
#rows {
  width: 100%;
  font-size: 0.9rem;
  border-collapse: collapse;
}
#rows tbody {
  border-top: 1px solid var(--rule);
  break-inside: avoid;
}
#rows :is(th, td) {
  padding: 0.5rem 1rem 0.2rem 0;
  text-align: left;
  vertical-align: top;
}
#rows :is(th, strong, td:nth-child(5)) {
  white-space: nowrap;
}
#rows td:nth-child(2) {
  min-width: 16rem;
}
#rows:has(td:nth-child(6)) td:nth-child(2) {
  min-width: 11rem;
}
#rows td:is(:nth-child(1), :nth-child(4), :nth-child(6)) {
  min-width: 7rem;
}
#rows tr:first-child td[data-title]:first-child {
  font-weight: 600;
}
#rows td[colspan] {
  padding: 0 0 0.6rem;
  color: var(--quiet);
}
#rows .contents {
  border-top: none;
  break-inside: auto;
}
#rows .contents tr {
  break-inside: avoid;
}
#rows .contents td {
  padding: 0 0 0.4rem 1rem;
  border-left: 2px solid var(--rule);
}
#rows .contents code {
  margin: 0;
}
:is(#rows, #totals) strong {
  display: block;
  width: fit-content;
  margin-bottom: 0.1rem;
  padding: 0 0.5rem;
  color: var(--tone);
  background: var(--shade);
  border-radius: 0.4rem;
  print-color-adjust: exact;
}
#rows strong.plain {
  padding: 0;
  font-weight: 400;
}
#rows td[colspan] strong {
  display: inline-block;
  margin-right: 0.3rem;
}
#rows td[colspan] strong + bdi {
  color: var(--text);
}
#rows .own {
  margin: 0;
  color: var(--text);
}
#rows .own span {
  margin-right: 1rem;
}
.details dt::first-letter {
  text-transform: uppercase;
}
#brief {
  display: none;
  padding: 0;
  border: none;
  break-inside: auto;
}
#brief :is(h3, p) {
  margin: 0;
  break-after: avoid;
}
#brief table {
  width: 100%;
  margin-top: 0.75rem;
  font-size: 0.85rem;
  line-height: 1.35;
  border-collapse: collapse;
}
#brief tr {
  border-bottom: 1px solid var(--rule);
  break-inside: avoid;
}
#brief :is(th, td) {
  padding: 0.1rem 0.4rem;
  text-align: left;
  vertical-align: baseline;
}
#brief th.good {
  color: var(--tone);
  background: var(--shade);
  print-color-adjust: exact;
}
#brief :is(th[scope], td):nth-last-child(-n + 2) {
  width: 1%;
  white-space: nowrap;
}
/* Room for at least 16 digits, which tell the files apart, and for an ellipsis of full width. */
#brief code {
  width: 18.5ch;
  margin: 0;
  overflow: hidden;
  font-size: 0.75rem;
  text-overflow: ellipsis;
}
@media screen and (max-width: 48rem) {
  .summary,
  .summary dl div {
    grid-template-columns: 1fr;
  }
  #rows :is(thead, td.none) {
    display: none;
  }
  #rows :is(tr, td) {
    display: block;
    padding: 0.2rem 0;
  }
  #rows td + td::before {
    content: attr(data-title) ' ';
    color: var(--quiet);
  }
  #rows :is(strong, td[data-title] bdi) {
    display: inline-block;
  }
}
@page {
  margin: 15mm;
  @bottom-center {
    content: counter(page) ' / ' counter(pages);
    font: 8pt sans-serif;
  }
}
@media print {
  :root {
    font-size: 9pt;
  }
  body {
    padding: 0;
    background: none;
  }
  section {
    break-inside: avoid;
  }
  .results {
    padding-inline: 0;
    break-inside: auto;
    border: none;
  }
  .brief {
    display: none;
  }
  #brief {
    display: block;
  }
  .details section {
    break-inside: auto;
  }
  .details h3 {
    break-after: avoid;
  }
  .details dl div {
    break-inside: avoid;
  }
  #rows td:first-child {
    min-width: 12rem;
  }
}
`;
