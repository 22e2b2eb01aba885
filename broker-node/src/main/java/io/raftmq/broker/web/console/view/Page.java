package io.raftmq.broker.web.console.view;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A page: a heading with buttons, and a column of blocks. */
public final class Page {
    public final @Nullable Section section;
    public final Cell title;
    public final List<Button> buttons = new ArrayList<>();
    public final List<Block> blocks = new ArrayList<>();
    private Cell subtitle = Cell.NONE;
    private boolean live;

    public Page(@Nullable Section section, Cell title) {
        this.section = section;
        this.title = title;
    }

    /** The first page of a section. */
    public Page(Section section, String subtitleKey) {
        this(section, Cell.label(section.key));
        subtitle = Cell.label(subtitleKey);
    }

    /** Makes the browser refresh it every few seconds. */
    public Page live() {
        live = true;
        return this;
    }

    public Page offer(Button... more) {
        buttons.addAll(List.of(more));
        return this;
    }

    public Page add(Block block) {
        blocks.add(block);
        return this;
    }

    public Cell subtitle() {
        return subtitle;
    }

    public boolean isLive() {
        return live;
    }

    public boolean isDetail() {
        return section != null && subtitle.equals(Cell.NONE);
    }
}
