// ESLint's recommended rules, with the globals of the place where a file runs. scripts/lint.sh chooses the files.
import js from '@eslint/js';
import globals from 'globals';

const IN_BROWSERS = ['src/main/resources/io/millrace/console/**', 'src/main/manual/**', 'docs/examples/*/page.js', 'scripts/full.d/programs/*/page.js'];

export default [
  js.configs.recommended,
  {files: IN_BROWSERS, languageOptions: {globals: globals.browser}},
  {files: ['src/main/manual/search.js'], languageOptions: {globals: globals.worker}},
  {ignores: IN_BROWSERS, languageOptions: {globals: globals.node}},
];
