@import io.raftmq.broker.web.console.view.Cell
@import io.raftmq.broker.web.console.view.Table
@import io.raftmq.broker.web.console.view.View
@import java.util.List
@param View view
@param Table table
@param boolean paged
!{Table.Window window = paged ? table.window(view.request) : table.top();}
<section class="card" id="${table.id}">
  <header>
    <h2>${view.text(table.key)} <small>${view.format(Cell.count(window.total()))}</small></h2>
    @if(paged && (table.isSearchable() || !window.search().isEmpty()))
      <input type="search" id="${table.id}-q" data-table="${table.id}" value="${window.search()}" placeholder="${view.text("table.filter")}" aria-label="${view.text("table.filter")}">
    @endif
    @template.parts.buttons(view, table.buttons)
  </header>
  @if(window.rows().isEmpty())
    <p class="empty">${view.text(table.isEmpty() ? table.emptyKey : "table.noMatch")}</p>
  @else
    !{boolean[] numeric = new boolean[table.columns.size()];}
    <div class="scroll" tabindex="0">
      <table>
        <thead>
          <tr>
            @for(int i = 0; i < numeric.length; i++)
              !{numeric[i] = table.isNumeric(i);}
              <th scope="col" class="${numeric[i] ? "number" : ""}" aria-sort="${paged ? table.order(view.request, i) : "none"}">
                @if(table.selects(i))
                  <input type="checkbox" data-select-all aria-label="${view.text("table.selectAll")}">
                @elseif(!table.columns.get(i).isEmpty() && paged)
                  <a href="${table.sortLink(view.request, i)}#${table.id}">${view.text(table.columns.get(i))}</a>
                @elseif(!table.columns.get(i).isEmpty())
                  ${view.text(table.columns.get(i))}
                @endif
              </th>
            @endfor
          </tr>
        </thead>
        <tbody>
          @for(List<Cell> row : window.rows())
            <tr data-row="${view.format(row.get(0))}">
              @for(int i = 0; i < numeric.length; i++)
                <td class="${numeric[i] ? "number" : ""}">@template.parts.cell(view, row.get(i))</td>
              @endfor
            </tr>
          @endfor
        </tbody>
      </table>
    </div>
    @if(window.total() > window.rows().size())
      <footer class="row">
        <span>${view.text("table.range", window.first(), window.first() + window.rows().size() - 1, Cell.count(window.total()))}</span>
        @if(!window.previous().isEmpty())
          <a class="button" rel="prev" href="${window.previous()}#${table.id}">${view.text("table.previous")}</a>
        @endif
        @if(!window.next().isEmpty())
          <a class="button" rel="next" href="${window.next()}#${table.id}">${view.text("table.next")}</a>
        @endif
      </footer>
    @endif
  @endif
  @for(Cell footnote : table.footnotes)
    <footer>${view.format(footnote)}</footer>
  @endfor
</section>
