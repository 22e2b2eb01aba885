package io.raftmq.client.cli.support;

import io.raftmq.client.wire.Printable;
import java.util.ArrayList;
import java.util.List;

/** Columns that line up. */
public final class Table {
    private final List<List<String>> rows = new ArrayList<>();

    private boolean lastIsOptional;

    public Table(String... titles) {
        row((Object[]) titles);
    }

    /** Leaves the last column out if all its cells are empty. */
    public Table withOptionalLastColumn() {
        lastIsOptional = true;
        return this;
    }

    public Table row(Object... cells) {
        List<String> row = new ArrayList<>();
        for (Object cell : cells) {
            row.add(Printable.line(cell));
        }
        rows.add(row);
        return this;
    }

    @Override
    public String toString() {
        int last = rows.get(0).size() - 1;
        int columns = lastIsOptional
                        && rows.stream().skip(1).allMatch(row -> row.get(last).isEmpty())
                ? last
                : last + 1;
        int[] widths = new int[columns];
        for (List<String> row : rows) {
            for (int i = 0; i < columns; i++) {
                widths[i] = Math.max(widths[i], row.get(i).length());
            }
        }
        StringBuilder text = new StringBuilder();
        for (List<String> row : rows) {
            StringBuilder line = new StringBuilder();
            for (int i = 0; i < columns; i++) {
                line.append(row.get(i)).append(" ".repeat(widths[i] - row.get(i).length() + 2));
            }
            text.append(text.isEmpty() ? "" : "\n").append(line.toString().stripTrailing());
        }
        return text.toString();
    }
}
