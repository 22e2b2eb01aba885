package io.raftmq.example.spring;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.NestedExceptionUtils;

/** A small shop on RocketMQ's Spring Boot starter. It runs {@link Checkout} once, and exits with 0 if every step worked, else with 1. */
@SpringBootApplication
public class ShopApplication {
    public static void main(String[] arguments) {
        int status = 0;
        try (ConfigurableApplicationContext shop = SpringApplication.run(ShopApplication.class, arguments)) {
            shop.getBean(Checkout.class).run();
            System.out.println("Every step worked.");
        } catch (InterruptedException | RuntimeException e) {
            System.err.println("The example failed: " + NestedExceptionUtils.getMostSpecificCause(e));
            System.err.println("It needs a broker at rocketmq.name-server; deploy/raftmq standalone starts one.");
            status = 1;
        }
        System.exit(status);
    }
}
