/** The style sheet of the accreditation dossier (./index.ts), for the screen and for A4 paper. */

import { colours as palette } from '../../../reports/rendering/colours.js';

export const style = `
@page { size: A4; margin: 15mm 15mm 16mm 20mm; @bottom-center { content: counter(page) " / " counter(pages); font: 8pt sans-serif; } }
@page :first { @bottom-center { content: none; } }
@page diagram { size: A4 landscape; margin: 15mm; }
body { font: 9.5pt/1.5 "BIZ UDPGothic", "Noto Sans JP", "Noto Sans CJK JP", "Yu Gothic", "Hiragino Sans", Meiryo, Arial, sans-serif;
  color: ${palette.text}; background: #fff; margin: 0; overflow-wrap: anywhere; print-color-adjust: exact; }
h1 { font-size: 26pt; text-align: center; color: ${palette.accent}; margin: 0; padding-top: 14mm; }
h2 { font-size: 14pt; color: ${palette.accent}; border-bottom: 2px solid ${palette.accent}; margin: 9mm 0 3mm; }
h3 { font-size: 12pt; color: ${palette.accent}; margin: 7mm 0 2mm; }
h4 { font-size: 10pt; display: flex; justify-content: space-between; background: ${palette.shade}; margin: 4mm 0 1mm; padding-left: 2mm; }
h2, h3, h4, dl, .section { break-after: avoid; }
tr, li, dl, h4 { break-inside: avoid; }
p { margin: 2mm 0; }
a { color: ${palette.accent}; }
nav { text-align: right; }
small { color: ${palette.quiet}; font-size: 8pt; font-weight: normal; }
pre { background: ${palette.shade}; padding: 3mm; white-space: pre-wrap; }
code { font-size: 9pt; }
table { border-collapse: collapse; width: 100%; font-size: 9pt; }
th { font-weight: normal; text-align: left; color: ${palette.quiet}; background: ${palette.shade}; white-space: nowrap; }
th, td { padding: 1mm 2mm; border-bottom: 1px solid ${palette.rule}; vertical-align: top; }

.scheme { font-size: 14pt; text-align: center; margin: 3mm 0 10mm; }
.notice { border: 1px solid ${palette.failed}; border-left-width: 5px; padding: 2mm 4mm; margin-bottom: 6mm; font-weight: bold; }
.fields { font-size: 10pt; border-top: 1px solid ${palette.rule}; }
.fields th { width: 36mm; white-space: normal; }
.fields th, .fields td { padding: 2mm 2.5mm; vertical-align: middle; }
.applicant { display: block; font-size: 13pt; min-height: 8mm; }
.count { display: inline-block; padding: 0 2mm; }

.legend { display: flex; flex-wrap: wrap; gap: 1mm 6mm; font-size: 8.5pt; margin-bottom: 3mm; }
.legend ul, .findings { list-style: none; margin: 0; padding: 0; }
.verdicts td { padding: .7mm 2mm; white-space: nowrap; }
.verdicts a { color: inherit; text-decoration: none; }
.section th { font-weight: bold; color: ${palette.accent}; background: none; padding-top: 3mm; border-bottom-color: ${palette.accent}; }

.number { margin-right: 2mm; }
h4 small { margin-left: 1mm; }
.verdict { flex: none; width: 24mm; text-align: center; }
dl { display: grid; grid-template-columns: max-content 1fr; gap: 0 3mm; margin: 0 0 1mm 2mm; font-size: 9pt; }
dt { color: ${palette.quiet}; }
dd { margin: 0; }
.findings { font-size: 8.5pt; margin-left: 2mm; }
.findings li { padding-left: 6mm; text-indent: -6mm; margin-top: .3mm; }
.findings li > span { display: inline-block; width: 4.5mm; margin-right: 1.5mm; text-indent: 0; text-align: center; line-height: 1.25; }
.findings a { white-space: nowrap; }

.diagram img { display: block; width: 100%; }
.nodes td:first-child { width: 40mm; }
.nodes { margin-bottom: 4mm; }
.nodes td:nth-child(3), .drills td:is(:first-child, :nth-child(3)), .register td:first-child { white-space: nowrap; }
.drills td:nth-child(2) { width: 42mm; }
.register { font-size: 8.5pt; }
.register td { padding-block: .6mm; }
.register td:last-child { width: 38%; }

.basis { font-style: normal; font-size: 7.5pt; padding: 0 1.2mm; border: 1px solid ${palette.quiet}; border-radius: 1mm; white-space: nowrap; }
.observed { background: ${palette.accent}; border-color: ${palette.accent}; color: #fff; }
.signed { color: ${palette.accent}; border: 2px solid ${palette.accent}; }
.declared { border-style: dashed; }
.green { background: #dff0e2; color: #14532d; }
.amber { background: #fdecc8; color: #713f12; }
.red { background: #fadcd9; color: #8c1d18; }

@media screen { body { max-width: 200mm; margin: 0 auto; padding: 8mm 4mm; } }
@media print {
  nav { display: none; }
  a { text-decoration: none; }
  #verdicts, #evidence { break-before: page; }
  #verdicts, #evidence, #configuration { margin-top: 0; }
  .diagram { page: diagram; }
  .diagram img { max-height: 165mm; object-fit: contain; }
  .verification { break-inside: avoid; }
}
`;
