@import io.raftmq.broker.web.console.view.Block
@import io.raftmq.broker.web.console.view.View
@param View view
@param Block.Charts charts
<div class="charts" id="charts">
  <section class="card">
    <header><h2>${view.text("chart.rates")}</h2></header>
    @if(charts.isEmpty())
      <p class="empty">${view.text("chart.empty")}</p>
    @else
      <div class="plot" id="rates-chart" data-series="${charts.rates()}" data-labels="${charts.hasIn() ? view.text("col.in") + "|" : ""}${view.text("col.out")}" data-colors="${charts.hasIn() ? "--accent|" : ""}--teal"></div>
    @endif
  </section>
  <section class="card">
    <header><h2>${view.text("chart.lag")}</h2></header>
    @if(charts.isEmpty())
      <p class="empty">${view.text("chart.empty")}</p>
    @else
      <div class="plot" id="lag-chart" data-series="${charts.lag()}" data-labels="${view.text("col.lag")}" data-colors="--amber"></div>
    @endif
  </section>
</div>
