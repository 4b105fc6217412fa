/** Calls the chat's own server, and returns its answer. */
export async function post(path: string, name = ''): Promise<string> {
  const response = await fetch(`/api/${path}?name=${encodeURIComponent(name)}`, { method: 'POST', headers: { 'X-Chat': '1' } });
  if (response.status === 401) location.reload(); // The session has ended.
  if (!response.ok) throw new Error(await response.text());
  return response.text();
}
