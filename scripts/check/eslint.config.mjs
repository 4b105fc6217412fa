// ESLint's recommended rules, with the globals of the place where a file runs. scripts/lint.sh chooses the files.
import js from '@eslint/js';
import globals from 'globals';

const CONSOLE = 'src/main/resources/io/millrace/console/**';

export default [
  js.configs.recommended,
  {files: [CONSOLE], languageOptions: {globals: globals.browser}},
  {ignores: [CONSOLE], languageOptions: {globals: globals.node}},
];
