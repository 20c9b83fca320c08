// A value that is made when it is first needed.

/** Calls `make` at the first call and keeps its value. It then lets go of `make`, and so of all that `make` holds. */
export function once<T>(make: () => T): () => T {
  let state: { readonly make: () => T } | { readonly value: T } = { make };
  return () => {
    if ('make' in state) {
      state = { value: state.make() };
    }
    return state.value;
  };
}
