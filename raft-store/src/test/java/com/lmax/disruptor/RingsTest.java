package com.lmax.disruptor;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Constructor;
import org.junit.jupiter.api.Test;

/** Holds the names by which rings are known against JRaft's classes: a ring that waits must never land on a loop. */
class RingsTest {
    private final Rings rings = new Rings(Rings.on(Runnable::run), Rings.on(Runnable::run), Rings.on(Runnable::run));

    @Test
    void eachOfJraftsRingsFindsItsPlace() throws ReflectiveOperationException {
        assertPlace("core.NodeImpl$LogEntryAndClosureFactory", rings.steps());
        assertPlace("core.FSMCallerImpl$ApplyTaskFactory", rings.steps());
        assertPlace("storage.impl.LogManagerImpl$StableClosureEventFactory", rings.log());
        assertPlace("core.ReadOnlyServiceImpl$ReadIndexEventFactory", rings.reads());
    }

    private void assertPlace(String factory, Place expected) throws ReflectiveOperationException {
        Constructor<?> maker = Class.forName("com.alipay.sofa.jraft." + factory).getDeclaredConstructor();
        maker.setAccessible(true);
        EventFactory<?> events = (EventFactory<?>) maker.newInstance();
        rings.during(() -> assertThat(Rings.placeOf(events)).as(factory).isSameAs(expected));
    }
}
