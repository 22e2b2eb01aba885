@import io.raftmq.broker.web.console.view.Block
@import io.raftmq.broker.web.console.view.View
@param View view
@param Block.Done done
<section class="card action" id="action" data-done="${done.id()}" data-next="${done.next()}" data-repeat="${done.repeat()}">
  <h2 id="action-title">${view.text(done.key())}</h2>
  <div class="notice ${done.repeat().isEmpty() ? "good" : "info"}" id="action-result" role="status"><strong>@template.parts.cell(view, done.message())</strong></div>
  @for(Block result : done.results())
    @template.parts.block(view, result, false)
  @endfor
  @template.parts.command(view, done.command())
  <footer class="row"><a class="button primary" id="action-done" data-close href="${done.next()}">${view.text(done.repeat().isEmpty() ? "form.done" : "form.stop")}</a></footer>
</section>
