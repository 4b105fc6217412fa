import { useState } from 'react';

/** A text field with a button. It stays usable while earlier texts are on their way. */
export function Field({ label, action, run, onText }: { label: string; action: string; run: (text: string) => Promise<unknown>; onText?: (text: string) => void }) {
  const [text, setText] = useState('');
  const [pending, setPending] = useState(0);
  const [error, setError] = useState('');

  function change(next: string) {
    setText(next);
    onText?.(next);
  }

  function submit() {
    change('');
    setError('');
    setPending((count) => count + 1);
    run(text).catch(({ message }) => setError(`${text}: ${message}`)).finally(() => setPending((count) => count - 1));
  }

  return (
    <form onSubmit={(event) => { event.preventDefault(); submit(); }}>
      <input aria-label={label} placeholder={label} required maxLength={2000} value={text} onChange={(event) => change(event.target.value)} />
      {pending > 0 && <span role="status">{pending} pending</span>}
      {error && <span role="alert">{error}</span>}
      <button>{action}</button>
    </form>
  );
}
