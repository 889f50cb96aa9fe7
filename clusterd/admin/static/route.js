// The page's URLs. A fragment names a view and its arguments, as in #entities?kind=typed:order&id=7.

export const views = ["entities", "activity", "cluster"];

// route returns the current view, which is undefined on the front page, and its arguments.
export function route() {
  const [, name, search] = location.hash.match(/^#?([^?]*)(.*)$/);
  const { kind = "", id = "", prefix = "" } = Object.fromEntries(new URLSearchParams(search));
  return { view: views.find((v) => v === name), kind, id, prefix };
}

// encode makes a query string of the values that are not empty.
export const encode = (values) => new URLSearchParams(Object.entries(values).filter(([, value]) => value));

export const entitiesHash = ({ kind, id, prefix }) => "#entities?" + encode({ kind, id, prefix });

// takeToken returns the token of a link that ends in #token=TOKEN, and removes it from the address bar.
export function takeToken() {
  if (!location.hash.startsWith("#token=")) return "";
  const token = new URLSearchParams(location.hash.slice(1).replaceAll("+", "%2B")).get("token");
  history.replaceState(null, "", location.pathname);
  return token;
}
