package peers;

import java.util.List;

/** A titled table whose cells may use Markdown's bold. */
record Table(String title, List<String> head, List<List<String>> rows) {
    String markdown() {
        StringBuilder text = new StringBuilder("### " + title + "\n\n" + line(head) + "|" + "---|".repeat(head.size()) + "\n");
        rows.forEach(row -> text.append(line(row)));
        return text.append('\n').toString();
    }

    String html() {
        StringBuilder page = new StringBuilder("<h2>" + title + "</h2><table><tr><th>" + String.join("<th>", head));
        rows.forEach(row -> page.append("<tr><td>").append(String.join("<td>", row).replaceAll("\\*\\*([^*]*)\\*\\*", "<b>$1</b>")));
        return page.append("</table>").toString();
    }

    private static String line(List<String> cells) {
        return "| " + String.join(" | ", cells) + " |\n";
    }
}
