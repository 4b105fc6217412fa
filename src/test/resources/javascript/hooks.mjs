// The hooks that useTable takes from React, for one component. Importing this file makes it the package "react".
import { registerHooks } from 'node:module';

registerHooks({ resolve: (name, context, next) => next(name === 'react' ? import.meta.url : name, context) });

/** The component that is being rendered. */
let current;

/** The next hook's state. It is new if a dependency has changed. */
function slotOf(dependencies) {
  const slot = (current.slots[current.at++] ??= {});
  slot.isNew = !slot.dependencies?.every((each, at) => Object.is(each, dependencies[at]));
  return Object.assign(slot, { dependencies });
}

export function useMemo(create, dependencies) {
  const slot = slotOf(dependencies);
  if (slot.isNew) slot.value = create();
  return slot.value;
}

export function useEffect(effect, dependencies) {
  const slot = slotOf(dependencies);
  if (!slot.isNew) return;
  current.effects.push(() => {
    slot.cleanUp?.();
    slot.cleanUp = effect();
  });
}

export function useSyncExternalStore(subscribe, snapshot) {
  const { render } = current;
  useEffect(() => subscribe(() => render()), [subscribe]);
  return snapshot();
}

const unsupported = () => {
  throw new Error('hooks.mjs lacks this hook');
};
export { unsupported as useCallback, unsupported as useRef, unsupported as useState };

/** Renders a function as a component, now and whenever its store changes, and collects the results. */
export function mount(component, props) {
  const [slots, results] = [[], []];
  const render = (next = props) => {
    props = next;
    const effects = [];
    current = { slots, at: 0, effects, render };
    results.push(component(props));
    for (const effect of effects) effect();
  };
  render();
  return { results, render, unmount: () => slots.forEach(({ cleanUp }) => cleanUp?.()) };
}
