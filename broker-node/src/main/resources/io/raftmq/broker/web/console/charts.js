// Draws each .plot element from its data attributes. console.js calls drawCharts after a refresh.
'use strict';

const drawCharts = (() => {
  const HEIGHT = 180;
  const plots = new Map();
  const color = name => getComputedStyle(document.documentElement).getPropertyValue(name).trim();
  const compact = new Intl.NumberFormat(document.documentElement.lang, {notation: 'compact', maximumFractionDigits: 2});
  const clock = (seconds, precise) => new Date(seconds * 1000).toTimeString().slice(0, precise ? 8 : 5);

  function create(element, data) {
    const colors = element.dataset.colors.split('|');
    const axis = {stroke: () => color('--muted'), ticks: {show: false}, font: '11px ' + color('--sans')};
    const series = element.dataset.labels.split('|').map((label, i) => ({
      label,
      width: 2,
      points: {show: false},
      stroke: () => color(colors[i]),
      fill: () => color(colors[i]) + '18',
      value: (plot, value, index, at) => (at === null ? plot.data[index].at(-1) : value)?.toLocaleString('en') ?? '–',
    }));
    return new uPlot({
      width: element.clientWidth,
      height: HEIGHT,
      padding: [12, 24, 0, 0],
      cursor: {y: false, drag: {x: false}},
      scales: {y: {range: (plot, min, max) => [0, Math.max(1, max * 1.15)]}},
      axes: [
        {...axis, size: 28, space: 80, grid: {show: false}, values: (plot, ticks, i, space, step) => ticks.map(t => clock(t, step < 60))},
        {...axis, grid: {stroke: () => color('--line'), width: 1}, values: (plot, ticks) => ticks.map(compact.format)},
      ],
      series: [{label: ' ', class: 'moment', value: (plot, value) => clock(value ?? plot.data[0].at(-1), true)}, ...series],
    }, data, element);
  }

  function draw() {
    for (const [element, plot] of plots) {
      if (!element.isConnected) {
        plot.destroy();
        plots.delete(element);
      }
    }
    for (const element of document.querySelectorAll('.plot')) {
      const data = JSON.parse(element.dataset.series);
      if (!plots.has(element)) plots.set(element, create(element, data));
      plots.get(element).setData(data);
      plots.get(element).setSize({width: element.clientWidth, height: HEIGHT});
    }
  }

  addEventListener('resize', draw);
  matchMedia('(prefers-color-scheme: dark)').addEventListener('change', draw);
  return draw;
})();
