package io.raftmq.broker.web.console.view;

import io.raftmq.broker.web.http.Params;
import io.raftmq.broker.web.http.WebRequest;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** A list that is searched, sorted and paged by the query parameters {@code ID-q}, {@code ID-sort} and {@code ID-page}. */
public final class Table implements Block {
    public static final int PAGE_ROWS = 50;
    private static final int SEARCH_FROM_ROWS = 8;

    public final String id;
    public final String key;
    public final String emptyKey;
    public final List<String> columns;
    public final List<Button> buttons = new ArrayList<>();
    public final List<Cell> footnotes = new ArrayList<>();
    private final List<List<Cell>> rows = new ArrayList<>();

    /**
     * The rows that a request shows.
     *
     * @param first the number of the first row, from 1
     * @param previous a link, or empty
     */
    public record Window(List<List<Cell>> rows, int first, int total, String search, String previous, String next) {}

    /** @param columns the keys of their headings; empty for none */
    public Table(String id, String key, String emptyKey, String... columns) {
        this.id = id;
        this.key = key;
        this.emptyKey = emptyKey;
        this.columns = List.of(columns);
    }

    public void row(Cell... cells) {
        rows.add(List.of(cells));
    }

    public Table offer(Button... more) {
        buttons.addAll(List.of(more));
        return this;
    }

    public boolean isEmpty() {
        return rows.isEmpty();
    }

    /** Not if its rows can be selected: the actions on all rows would not heed the filter. */
    public boolean isSearchable() {
        return rows.size() >= SEARCH_FROM_ROWS && !selects(0);
    }

    public boolean isNumeric(int column) {
        return rows.stream().limit(PAGE_ROWS).anyMatch(row -> row.get(column).isNumber());
    }

    public boolean selects(int column) {
        return !rows.isEmpty() && rows.get(0).get(column).kind() == Cell.Kind.CHECKBOX;
    }

    /** The first rows, for a table in a dialog. */
    public Window top() {
        return new Window(rows.stream().limit(PAGE_ROWS).toList(), 1, rows.size(), "", "", "");
    }

    public Window window(WebRequest request) {
        Params query = request.query();
        String search = query.text(id + "-q", "");
        String lower = search.strip().toLowerCase(Locale.ROOT);
        List<List<Cell>> found = new ArrayList<>(rows);
        if (!lower.isEmpty()) {
            found.removeIf(row -> row.stream().noneMatch(cell -> matches(cell, lower)));
        }
        int sort = sort(request);
        if (sort != 0) {
            Comparator<List<Cell>> order = Comparator.comparing(
                    row -> row.get(Math.abs(sort) - 1),
                    Comparator.comparingDouble(Cell::value).thenComparing(cell -> cell.text()));
            found.sort(sort > 0 ? order : order.reversed());
        }
        int pages = Math.max(1, (found.size() + PAGE_ROWS - 1) / PAGE_ROWS);
        int page = Math.min(pages, query.integer(id + "-page", 1, Integer.MAX_VALUE, 1));
        int first = (page - 1) * PAGE_ROWS;
        return new Window(
                found.subList(first, Math.min(found.size(), first + PAGE_ROWS)),
                first + 1,
                found.size(),
                search,
                page > 1 ? pageLink(request, page - 1) : "",
                page < pages ? pageLink(request, page + 1) : "");
    }

    /** The value of {@code aria-sort}. */
    public String order(WebRequest request, int column) {
        int sort = sort(request);
        if (Math.abs(sort) != column + 1) {
            return "none";
        }
        return sort > 0 ? "ascending" : "descending";
    }

    /** Numbers are sorted largest first, and a second click reverses the order. */
    public String sortLink(WebRequest request, int column) {
        int usual = isNumeric(column) ? -column - 1 : column + 1;
        int sort = sort(request) == usual ? -usual : usual;
        return Links.changed(
                request.path(), request.query(), Map.of(id + "-sort", Integer.toString(sort), id + "-page", ""));
    }

    private int sort(WebRequest request) {
        return request.query().integer(id + "-sort", -columns.size(), columns.size(), 0);
    }

    private String pageLink(WebRequest request, int page) {
        return Links.changed(request.path(), request.query(), Map.of(id + "-page", Integer.toString(page)));
    }

    private static boolean matches(Cell cell, String lower) {
        return (cell.kind() == Cell.Kind.TEXT || cell.kind() == Cell.Kind.CODE)
                && cell.text().toLowerCase(Locale.ROOT).contains(lower);
    }
}
