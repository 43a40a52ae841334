package io.rollcall.spring.internal.config;

import java.util.AbstractMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanCreationException;
import org.springframework.beans.factory.BeanCurrentlyInCreationException;
import org.springframework.beans.factory.ListableBeanFactory;

/**
 * The singleton beans of one type by name. A bean is created only if a policy names it, because another bean may be
 * lazy, or may itself need Rollcall. This class is thread-safe.
 */
final class NamedBeans<T> extends AbstractMap<String, T> {
    private final ListableBeanFactory beans;
    private final Class<T> type;
    private final @Nullable Function<T, String> ownName;

    /**
     * Creates a view of {@code beans}.
     *
     * @param ownName returns a second name of a bean, which applies unless another bean has that name too
     */
    NamedBeans(ListableBeanFactory beans, Class<T> type, @Nullable Function<T, String> ownName) {
        this.beans = beans;
        this.type = type;
        this.ownName = ownName;
    }

    @Override
    public @Nullable T get(Object name) {
        String beanName = name.toString();
        if (beans.containsBean(beanName) && beans.isSingleton(beanName) && beans.isTypeMatch(beanName, type)) {
            return beans.getBean(beanName, type);
        }
        Function<T, String> nameOfBean = ownName;
        List<T> matches = nameOfBean == null
                ? List.of()
                : values().stream()
                        .filter(bean -> name.equals(nameOfBean.apply(bean)))
                        .toList();
        return matches.size() == 1 ? matches.get(0) : null;
    }

    @Override
    public Set<String> keySet() {
        return Set.of(beans.getBeanNamesForType(type, /* includeNonSingletons= */ false, /* allowEagerInit= */ false));
    }

    /** Creates the beans, and skips those that need Rollcall. */
    @Override
    public Set<Map.Entry<String, T>> entrySet() {
        Map<String, T> beansByName = new HashMap<>();
        for (String name : keySet()) {
            try {
                beansByName.put(name, beans.getBean(name, type));
            } catch (BeanCreationException e) {
                if (!e.contains(BeanCurrentlyInCreationException.class)) {
                    throw e;
                }
            }
        }
        return beansByName.entrySet();
    }
}
