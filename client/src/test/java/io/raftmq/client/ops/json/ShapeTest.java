package io.raftmq.client.ops.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ShapeTest {
    private record Row(long offset, String note) {}

    private static final Shape<Row> ROW = new Shape<Row>("Row")
            .with("offset", JsonType.ID, Row::offset)
            .with("count", JsonType.INT, Row::offset)
            .with("note", JsonType.TEXT.orNull(), Row::note)
            .optional("extra", JsonType.TEXT, Row::note);

    @Test
    void onlyIdsAreQuotedAndOnlyOverHttp() {
        var rows = Shape.of("rows", ROW.list());
        List<Row> value = List.of(new Row(7, null));
        assertThat(text(rows.json(value))).isEqualTo("{'rows':[{'offset':7,'count':7,'note':null}]}");
        assertThat(text(rows.httpJson(value))).isEqualTo("{'rows':[{'offset':'7','count':7,'note':null}]}");
    }

    @Test
    void theFieldsOfAnAbsentPartAreNull() {
        Shape<String> whole = new Shape<String>().including(ROW, source -> null);
        assertThat(text(whole.json(""))).isEqualTo("{'offset':null,'count':null,'note':null}");
    }

    @Test
    void aNameStandsForOneSchema() {
        Map<String, Object> components = new TreeMap<>();
        assertThat(text(ROW.type().schema(components))).isEqualTo("{'$ref':'#/components/schemas/Row'}");
        assertThat(text(components)).contains("'extra':{'type':'string'}", "'required':['offset','count','note']");
        Shape<Row> wider = ROW.with("more", JsonType.TEXT, Row::note);
        assertThatThrownBy(() -> wider.type().schema(components)).hasMessageContaining("named Row");
    }

    private static String text(Object json) {
        return Json.text(json).replace('"', '\'');
    }
}
