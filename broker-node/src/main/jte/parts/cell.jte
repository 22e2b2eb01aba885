@import io.raftmq.broker.web.console.view.Cell
@import io.raftmq.broker.web.console.view.View
@param View view
@param Cell cell
@if(cell.kind() == Cell.Kind.BUTTONS)
  @template.parts.buttons(view, cell.buttons())
@elseif(cell.kind() == Cell.Kind.CHECKBOX)
  <input type="checkbox" name="id" value="${cell.text()}" aria-label="${cell.text()}">
@elseif(cell.kind() == Cell.Kind.TIME)
  <time datetime="${cell.isoTime()}" title="${cell.isoTime()}">${view.format(cell)}</time>
@elseif(cell.kind() == Cell.Kind.METER)
  <span class="meter"><meter max="100" high="80" optimum="0" value="${cell.value()}"></meter>${view.format(cell)}</span>
@elseif(view.mayFollow(cell.href()))
  <a class="${cell.style()}" href="${cell.href()}">${view.format(cell)}</a>
@else
  <span class="${cell.style()}">${view.format(cell)}</span>
@endif
