// `npm run generate` writes this file from `engines` in package.json, because the libraries read no files.
export const OLDEST_NODE = '26.10.0';
