@import io.raftmq.broker.web.console.view.Block
@import io.raftmq.broker.web.console.view.View
@param View view
@param Block.Facts facts
<section id="${facts.id()}" class="${facts.key().isEmpty() ? "tiles" : "card facts"}">
  @if(!facts.key().isEmpty())
    <header><h2>${view.text(facts.key())}</h2></header>
  @endif
  <dl>
    @for(var fact : facts.values().entrySet())
      <div data-fact="${fact.getKey()}"><dt>${view.text(fact.getKey())}</dt><dd>@template.parts.cell(view, fact.getValue())</dd></div>
    @endfor
  </dl>
</section>
