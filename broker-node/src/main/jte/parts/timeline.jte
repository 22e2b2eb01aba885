@import io.raftmq.broker.web.console.view.Block
@import io.raftmq.broker.web.console.view.Cell
@import io.raftmq.broker.web.console.view.View
@param View view
@param Block.Timeline timeline
<section class="card timeline" data-timeline="${timeline.id()}">
  <header>
    <h2>@template.parts.cell(view, timeline.title()) @template.parts.cell(view, timeline.status())
      @if(!timeline.detail().equals(Cell.NONE))<small>@template.parts.cell(view, timeline.detail())</small>@endif
    </h2>
    @template.parts.buttons(view, timeline.buttons())
  </header>
  @if(!timeline.steps().isEmpty())
    <ol>
      @for(Block.Step step : timeline.steps())
        <li class="${step.tone().style()}">
          @template.parts.cell(view, step.time())
          <strong>${view.format(step.what())}</strong>
          @if(!step.detail().equals(Cell.NONE))<span class="detail">${view.format(step.detail())}</span>@endif
        </li>
      @endfor
    </ol>
  @endif
</section>
