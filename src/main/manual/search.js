// The manual's search, a worker. It indexes sections.json with lunr, and answers each query with the best sections.
'use strict';

/**
 * The text below a heading.
 * @typedef {object} Section
 * @property {string} address
 * @property {string} page the title of its page
 * @property {string} heading
 * @property {string[]} labels the texts of the links to it, which often have the words of users
 * @property {string[]} lines its paragraphs, code blocks and table rows
 * @property {string[]} keys the first cell of each table row, such as a setting or an error code
 * @property {string[]} code the single words that it has in code font
 */

importScripts('lunr.js');
/** @type {any} */
const library = Reflect.get(self, 'lunr');

const MAX_RESULTS = 12;
const MAX_TERMS = 12;
/** So many of lunr's best results are compared with the query as a phrase. */
const CANDIDATES = 80;
const EXCERPT_LENGTH = 150;

/** Stems that mean the same. The stemmer makes "ad" of "adding", and "tl" of "TLS". */
const SYNONYMS = new Map([['broker', 'node'], ['messag', 'record'], ['ssl', 'tl'], ['config', 'configur'], ['k8', 'kubernet'], ['ad', 'add'],
  ['increas', 'add'], ['claus', 'condit']]);
/** Verbs with which users begin a task, and which say nothing of its subject. */
const TASK = /^\s*(how (to|do i) )?(enable|configure|set ?up|turn on|use)\s+(?=\S)/i;
/** A word, or a name of several words such as retention.ms or DISK_FULL. */
const NAME = /[\p{L}\p{N}]+(?:[._]+[\p{L}\p{N}]+)*/gu;
/** An option of a command. */
const OPTION = /(?<=--)[a-z]+(?![\w-])/g;
/** An exception of Kafka's Java client, as a stack trace has it. */
const EXCEPTION = /(?:[a-z]+\.)*([A-Z]\w+)Exception\b/g;
/** The weights of pages that fewer readers look for than for a guide. The first match counts. */
const WEIGHTS = new Map([[/^(internals\/|releases\/|DESIGN|CONTRIBUTING|CHANGELOG|reference\/stream-)/, 0.5], [/^(reference|conf)\//, 0.8]]);

/** @type {Map<string, string>} */
const stems = new Map();

/**
 * @param {string} word in lower case
 * @returns {string} empty for a stop word
 */
function stem(word) {
  let found = stems.get(word);
  if (found === undefined) {
    const token = library.stopWordFilter(new library.Token(word));
    found = token ? String(library.stemmer(token)) : '';
    found = SYNONYMS.get(found) ?? found;
    stems.set(word, found);
  }
  return found;
}

/** @param {string} text */
const namesOf = (text) => text.toLowerCase().match(NAME) ?? [];

/** @param {string} text */
const wordsOf = (text) => namesOf(text).flatMap((name) => name.split(/[._]+/)).map(stem).filter(Boolean);

/**
 * The stems of a text, and each name of several words as a whole.
 * @param {string} text
 */
const termsOf = (text) => [...wordsOf(text), ...namesOf(text).filter((name) => /[._]/.test(name))];

/**
 * The terms of the stop words among these. They are for the names of commands, options and parameters, such as why, --from and where.
 * @param {string[]} words in lower case
 */
const keywordsOf = (words) => words.filter((word) => !stem(word)).map((word) => `\`${word}`);

/**
 * The terms of each field of a section. A stop word counts only if the section uses it as a name.
 * @param {Section} section
 */
function fieldsOf({heading, labels, page, keys, lines, code}) {
  const text = lines.join(' ');
  const keywords = keywordsOf([...code, ...text.match(OPTION) ?? [], ...heading.startsWith('millrace ') ? heading.split(' ') : []]);
  return {
    heading: [...termsOf(heading), ...keywordsOf(namesOf(heading)).filter((term) => keywords.includes(term))],
    labels: termsOf(labels.join(' ')),
    page: termsOf(page),
    keys: termsOf(keys.join(' ')),
    text: [...termsOf(text), ...keywords],
  };
}

/** @param {Section[]} sections */
function indexOf(sections) {
  const builder = new library.Builder();
  builder.field('heading', {boost: 3});
  builder.field('labels');
  builder.field('page');
  builder.field('keys');
  builder.field('text');
  // A long table answers as well as a short one.
  builder.b(0.25);
  sections.forEach((section, id) => builder.add(
    {id, ...fieldsOf(section)},
    {boost: [...WEIGHTS].find(([pages]) => pages.test(section.address))?.[1] ?? 1}));
  return builder.build();
}

/**
 * The terms of the index that a term of a query stands for: itself, or else those that begin so, or else those that it misspells.
 * @param {any} index
 * @param {string} term
 * @returns {string[]}
 */
function expand(index, term) {
  if (term.startsWith('`')) return term in index.invertedIndex ? [term] : [];
  const longer = [...term].length > 1 ? [{term: `${term}*`}] : [];
  const similar = term.length > 3 && term.length < 30 ? [{term, editDistance: term.length > 7 ? 2 : 1}] : [];
  for (const clause of [{term}, ...longer, ...similar]) {
    const found = index.tokenSet.intersect(library.TokenSet.fromClause(clause)).toArray();
    if (found.length) return found.sort((/** @type {string} */ a, /** @type {string} */ b) => a.length - b.length).slice(0, MAX_TERMS);
  }
  return [];
}

/**
 * A query with the error code in place of each exception that has one, such as NOT_ENOUGH_REPLICAS.
 * @param {any} index
 * @param {string} query
 */
const withErrorCodes = (index, query) => query.replace(EXCEPTION, (_, /** @type {string} */ name) => {
  const code = name.replace(/\B[A-Z]/g, '_$&').toLowerCase();
  return code.includes('_') && code in index.invertedIndex ? code : `${name}Exception`;
});

/**
 * How much better a section is if the query is its heading or a key, or stands in it as a phrase.
 * @param {Section} section
 * @param {string} query
 */
function phraseFactor({heading, labels, keys, lines}, query) {
  const words = wordsOf(query);
  const has = (/** @type {string} */ text) => ` ${wordsOf(text).join(' ')} `.includes(` ${words.join(' ')} `);
  const is = (/** @type {string} */ text) => wordsOf(text).sort().join() === [...words].sort().join();
  if (heading.toLowerCase() === query.trim().toLowerCase()) return 5;
  if (!words.length) return 1;
  if (is(heading) || (words.length > 1 && keys.some(is))) return 4;
  if (words.length < 2) return 1;
  if ([heading, ...labels, ...keys].some(has)) return 2.5;
  return lines.some(has) ? 1.3 : 1;
}

/**
 * A part of the line that has the most terms.
 * @param {Section} section
 * @param {Set<string>} terms
 * @returns {string[]} pieces of text, of which every second one matches
 */
function excerptOf({lines}, terms) {
  const count = (/** @type {string} */ text) => new Set([...termsOf(text), ...keywordsOf(namesOf(text))].filter((term) => terms.has(term))).size;
  const line = lines.reduce((best, each) => (count(each) > count(best) ? each : best), lines[0] ?? '');
  const names = [...line.matchAll(NAME)].filter(([name]) => count(name) > 0);
  const first = names.reduce((best, each) => (count(each[0]) > count(best[0]) ? each : best), names[0])?.index ?? 0;
  const start = first < EXCERPT_LENGTH / 2 ? 0 : line.lastIndexOf(' ', first - EXCERPT_LENGTH / 4) + 1;
  const end = `${line} `.indexOf(' ', Math.min(line.length, start + EXCERPT_LENGTH));
  const text = `${start > 0 ? '… ' : ''}${line.slice(start, end)}${end < line.length ? ' …' : ''}`;
  const pieces = [''];
  text.split(new RegExp(`(${NAME.source})`, 'u')).forEach((piece, i) => {
    if (i % 2 && count(piece)) pieces.push(piece, '');
    else pieces[pieces.length - 1] += piece;
  });
  return pieces;
}

/**
 * @param {Section[]} sections
 * @param {any} index
 * @param {string} query
 */
function search(sections, index, query) {
  // Among other words, a stop word is a name only if it is written as an option.
  const names = namesOf(query).filter((name) => name !== 'millrace');
  const keywords = keywordsOf(names.length === 1 ? names : query.toLowerCase().match(OPTION) ?? []);
  const wanted = [...new Set([...termsOf(query), ...keywords])].slice(0, MAX_TERMS).map((term) => expand(index, term));
  const terms = new Set(wanted.flat());
  if (!terms.size) return [];
  /** @type {{ref: string, score: number, matchData: {metadata: object}}[]} */
  const hits = index.query((/** @type {any} */ clauses) => clauses.term([...terms], {usePipeline: false}));
  return hits
    .map(({ref, score, matchData}) => {
      const share = wanted.filter((forms) => forms.some((term) => term in matchData.metadata)).length / wanted.length;
      return {section: sections[Number(ref)], score: score * share ** 2};
    })
    .sort((a, b) => b.score - a.score)
    .slice(0, CANDIDATES)
    .map(({section, score}) => ({section, score: score * phraseFactor(section, query)}))
    .sort((a, b) => b.score - a.score)
    .slice(0, MAX_RESULTS)
    .map(({section}) => ({address: section.address, page: section.page, heading: section.heading, excerpt: excerptOf(section, terms)}));
}

const loaded = fetch('sections.json').then((response) => response.json()).then((sections) => ({sections, index: indexOf(sections)}));

// An answer without results says that the sections could not be loaded.
onmessage = ({data: query}) => loaded.then(
  ({sections, index}) => postMessage({query, results: search(sections, index, withErrorCodes(index, query.replace(TASK, '')))}),
  () => postMessage({query}));
