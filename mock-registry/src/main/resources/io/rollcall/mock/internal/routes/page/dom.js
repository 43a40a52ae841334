// Creates and updates elements. Everything from the registry is inserted as text, never as HTML.

export const byId = (id) => document.getElementById(id);

/** Creates an element. Children that are false are left out, so that a caller can write `condition && child`. */
export function element(name, attributes, ...children) {
  const result = document.createElement(name);
  for (const [key, value] of Object.entries(attributes)) {
    result.setAttribute(key, value);
  }
  result.append(...children.filter((child) => child !== false));
  return result;
}

export function setText(target, text) {
  if (target.textContent !== text) {
    target.textContent = text;
  }
}

/** Makes `nodes` the children of `parent`. A node that is in order is not moved, so it keeps its focus and selection. */
export function arrange(parent, nodes) {
  const wantedNodes = new Set(nodes);
  for (const child of [...parent.childNodes]) {
    if (!wantedNodes.has(child)) {
      child.remove();
    }
  }
  let next = parent.firstChild;
  for (const node of nodes) {
    if (node === next) {
      next = next.nextSibling;
    } else {
      parent.insertBefore(node, next);
    }
  }
}

const keyOf = (node) => `${node.nodeName} ${node.dataset?.key ?? ""}`;

/**
 * Changes the children of `parent` in place, so that they equal `templates`. A template matches the next child with its
 * tag and its `data-key`. No attribute is removed, so a `details` element stays open.
 */
export function patchChildren(parent, templates) {
  const children = Map.groupBy(parent.childNodes, keyOf);
  arrange(
    parent,
    templates.map((template) => {
      const child = children.get(keyOf(template))?.shift();
      return child ? patch(child, template) : template;
    }),
  );
}

/** Changes `node` in place, so that it equals `template`, and returns it. */
export function patch(node, template) {
  if (node.nodeType === Node.TEXT_NODE) {
    setText(node, template.data);
    return node;
  }
  for (const { name, value } of template.attributes) {
    if (node.getAttribute(name) !== value) {
      node.setAttribute(name, value);
    }
  }
  patchChildren(node, [...template.childNodes]);
  return node;
}

export function isSelected(node) {
  const selection = getSelection();
  return !selection.isCollapsed && selection.containsNode(node, true);
}

/**
 * Runs `change`. If that removes the focused control, the focus goes to the start of its section. It never goes to
 * another row's button, which a repeating key would then press.
 */
export function keepingFocus(change) {
  const focused = document.activeElement;
  const fallbacks = [
    focused.closest("#services > details")?.firstChild,
    focused.closest("#faults") && byId("order"),
    byId("main"),
  ];
  change();
  if (!focused.checkVisibility()) {
    fallbacks.find((fallback) => fallback?.checkVisibility())?.focus({ preventScroll: true });
  }
}
