// The rehearsal's chat users: two tabs of Chromium in one room. Each types a message a second, whose text is its time in ms.
// Once the file `scroll` exists, they scroll back to the first message, and keep what they show in USER.shown.
import { existsSync, writeFileSync } from 'node:fs';
import { setTimeout as pause } from 'node:timers/promises';
import { chromium } from 'playwright-core';

const browser = await chromium.launch({
  executablePath: process.argv[2],
  args: ['--no-proxy-server', '--host-resolver-rules=MAP chat.example.org 127.0.0.1, MAP * ~NOTFOUND'],
});

/** @type {(tab: import('playwright-core').Page, label: string, text: string) => Promise<void>} */
async function enter(tab, label, text) {
  const field = tab.locator(`input[aria-label="${label}"]`);
  await field.fill(text);
  await field.press('Enter');
}

/** @param {string} user */
async function chat(user) {
  const tab = await browser.newPage({ ignoreHTTPSErrors: true });
  tab.on('pageerror', (error) => console.log(`failed ${user} ${error.message}`));
  await tab.goto('https://chat.example.org/');
  tab.on('load', () => console.log(`failed ${user} the page has reloaded`));
  await enter(tab, 'Your name', user);
  await enter(tab, 'Room', 'lobby');
  await tab.locator('main[aria-busy=false]').waitFor();
  console.log(`joined ${user}`);
  const joinedMs = Date.now();
  for (const seen = new Set(); ; await pause(1000)) {
    const shown = await tab.locator('.messages li').evaluateAll((all) => all.map((li) => li.children[2].textContent));
    for (const text of shown.filter((each) => !seen.has(each))) {
      seen.add(text);
      console.log(`${user}-saw ${text} ${Date.now() - Math.max(joinedMs, parseInt(text))}`);
    }
    for (const alert of await tab.locator('[role=alert], .online:has-text("Cannot show")').allTextContents()) console.log(`failed ${user} ${alert}`);
    if (existsSync('busy')) {
      const text = `${Date.now()}-${user}`;
      console.log(`sent ${text}`);
      await enter(tab, 'Message', text);
    } else if (existsSync('scroll')) {
      const pending = await tab.locator('main [role=status]').allTextContents();
      writeFileSync(`${user}.shown`, `${[...shown, ...pending].join('\n')}\n`);
      await tab.locator('.messages > button').evaluateAll((buttons) => buttons[0]?.click());
    }
  }
}

await Promise.all(['ann', 'bob'].map(chat));
