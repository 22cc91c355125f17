// Shows the paragraphs, rows and requirements that contain all the words typed. Of a requirement's evidence only the
// whole names of scenarios and deliberate errors count.
const box = document.querySelector('input[type=search]');
const none = document.querySelector('.none');
const pieces = [...document.querySelectorAll('section > p, .requirement, section > ul > li, section > ol > li, section > pre, tbody tr')]
  .map(element => ({
    element,
    text: (element.matches('.requirement') ? element.firstElementChild : element).textContent.toLowerCase(),
    names: [...element.querySelectorAll('details code')].map(code => code.textContent),
  }));
box.addEventListener('input', () => {
  const words = box.value.toLowerCase().split(/\s+/).filter(Boolean);
  for (const { element, text, names } of pieces) element.hidden = !words.every(word => text.includes(word) || names.includes(word));
  let found = false;
  for (const section of document.querySelectorAll('section')) {
    const shown = pieces.some(({ element }) => section.contains(element) && !element.hidden);
    section.hidden = !shown;
    found ||= shown;
    for (const part of section.querySelectorAll('h2')) part.hidden = words.length > 0;
    for (const table of section.querySelectorAll('table')) table.hidden = !table.querySelector('tbody tr:not([hidden])');
  }
  none.hidden = found;
});

// Expands the evidence of the requirement in the address.
const expand = () => document.getElementById(location.hash.slice(1))?.querySelector(':scope > details')?.setAttribute('open', '');
addEventListener('hashchange', expand);
expand();
